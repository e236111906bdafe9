// Precompiled header for unit tests.
#include "../../tests/support/catch.h"
#include "common.h"
