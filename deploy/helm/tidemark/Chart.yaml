apiVersion: v2
name: tidemark
description: Finds abandoned Apache Pulsar subscriptions and the storage they pin
type: application
version: 0.1.0
appVersion: "0.1.0"
keywords: [pulsar, prometheus, monitoring]
