tidemark_library(cleanup DEPS base detect formats model report retention)
