# The tools and libraries for deploy/demo.sh and the default parts of tests/run.sh, where apt cannot be used.
# deploy/install.sh creates this environment in build/conda.
channels:
  - conda-forge
  - nodefaults
dependencies:
  # Build tools. npm, from nodejs, downloads Chart.js and React.
  - binutils >=2.40
  - cmake >=3.25,<5
  - gxx >=12,<17
  - make >=4
  - mold >=2
  - ninja >=1.11
  - nodejs >=20
  # Libraries. libprotobuf includes protoc.
  - cli11 >=2.1,<3
  - fmt >=9,<13
  - libboost-devel >=1.82,<1.92
  - libprotobuf >=3.21,<8
  - libutf8proc >=2.8,<3
  - libxcrypt >=4.4,<5
  - openssl >=3.2,<4
  - prometheus-cpp >=1,<2
  - rapidjson >=1.1,<2
  - re2 >=2022
  - simdjson >=3,<5
  - spdlog >=1.15,<2
  - xxhash >=0.8,<1
  - yaml-cpp >=0.8,<1
  - zlib >=1.2,<2
  - zstd >=1.5,<2
  # Tests. Those that need a current Prometheus, Alertmanager, tinyproxy or microsocks are skipped.
  - asyncssh >=2.10,<3
  - catch2 >=3,<4
  - curl >=8
  - jq >=1.6
  - jsonschema >=4.10,<5
  - openssh >=9
  - pytest >=7.2,<9
  - pytest-xdist >=3.1,<4
  - python >=3.11,<3.14
  - pyyaml >=6,<7
  # Real Pulsar brokers. util-linux has flock.
  - maven >=3.8,<4
  - openjdk >=21,<22
  - util-linux >=2.36
