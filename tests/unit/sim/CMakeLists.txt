tidemark_unit_test(sim DEPS sim http LIBS tidemark_rapidjson)
