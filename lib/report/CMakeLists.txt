# Output formats: Prometheus metrics, JSON, CSV, terminal tables and the landing page.
tidemark_library(report DEPS base detect formats model retention LIBS prometheus-cpp::core fmt::fmt)

# Embeds the landing page's template and style sheet in the binary.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS web/landing_page.html web/landing_page.css)
file(READ web/landing_page.html page_template)
file(READ web/landing_page.css page_style)
file(CONFIGURE OUTPUT landing_page_assets.h @ONLY CONTENT [[
constexpr const char* kPageTemplate = R"asset(@page_template@)asset";
constexpr const char* kPageStyle = R"asset(@page_style@)asset";
]])
target_include_directories(tidemark_report PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
