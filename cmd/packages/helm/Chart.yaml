apiVersion: v2
name: konsul
description: Service discovery, configuration and coordination
type: application
version: 1.0.0
appVersion: 1.0.0
