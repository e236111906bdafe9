#pragma once
// The shapes with which the brokers' JSON responses are decoded. A recording keeps the members that they name. Each
// function is defined beside its decoder, and is thread-safe.

#include "base/json/shape.h"

namespace tidemark::pulsar::shapes {

const formats::ShapeTable& broker_stats_topic();
const formats::ShapeTable& topic_stats();
const formats::ShapeTable& owner_broker();
const formats::ShapeTable& consumers();
const formats::ShapeTable& internal_stats();
const formats::ShapeTable& internal_info();
const formats::ShapeTable& segment_layout();
const formats::ShapeTable& partitions();
const formats::ShapeTable& schema_metadata();
const formats::ShapeTable& namespace_policies();
const formats::ShapeTable& retention();
const formats::ShapeTable& inactive_topic_policy();
const formats::ShapeTable& topic_persistence();
const formats::ShapeTable& backlog_quotas();
const formats::ShapeTable& runtime_configuration();
const formats::ShapeTable& web_ports();
const formats::ShapeTable& bookies();

}  // namespace tidemark::pulsar::shapes
