# shellcheck shell=bash
# Usage: source deploy/activate.sh
# Selects the tools that deploy/install.sh has installed: those in build/conda if it exists, and otherwise the system's.
# TIDEMARK_PYTHON is the interpreter that has the tests' packages. TIDEMARK_CONDA is the environment's folder, or empty.
TIDEMARK_CONDA=$(realpath -ms "$(dirname "${BASH_SOURCE[0]:-$0}")/../build/conda")
if [[ -f $TIDEMARK_CONDA/.complete ]]; then
  export TIDEMARK_CONDA TIDEMARK_PYTHON=$TIDEMARK_CONDA/bin/python3
  export PATH=$TIDEMARK_CONDA/bin:$PATH CMAKE_PREFIX_PATH=$TIDEMARK_CONDA CXX=$TIDEMARK_CONDA/bin/g++
  export JAVA_HOME=$TIDEMARK_CONDA/lib/jvm PYTHONNOUSERSITE=1
  # Another active environment sets these to its own headers and libraries.
  unset CONDA_PREFIX CXXFLAGS LDFLAGS
else
  export TIDEMARK_CONDA='' TIDEMARK_PYTHON=/usr/bin/python3
fi
