apiVersion: v2
name: balsa
description: A Balsa cluster. The page kubernetes.md of the manual has the tasks.
version: 2.0.0
appVersion: 2.0.0
# For the time limits of single probes, and the eviction of pods that are not ready.
kubeVersion: ">=1.28.0-0"
