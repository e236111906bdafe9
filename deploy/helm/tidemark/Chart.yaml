apiVersion: v2
name: tidemark
description: Finds abandoned Apache Pulsar subscriptions and the storage they pin
type: application
version: 1.2.0
appVersion: "1.2.0"
keywords: [pulsar, prometheus, monitoring]
