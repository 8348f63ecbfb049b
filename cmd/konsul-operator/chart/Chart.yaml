apiVersion: v2
name: konsul-operator
description: Runs Konsul clusters and manages their contents through custom resources
version: 1.0.0
appVersion: 1.0.0
kubeVersion: ">=1.30.0-0"
