# Each provider removes the kinds of the other provider. The webhooks of the managers convert the kinds with two versions.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- bases/bootstrap.cluster.x-k8s.io_rke2configs.yaml
- bases/bootstrap.cluster.x-k8s.io_rke2configtemplates.yaml
- bases/controlplane.cluster.x-k8s.io_rke2controlplanes.yaml
- bases/controlplane.cluster.x-k8s.io_rke2controlplanetemplates.yaml
- bases/controlplane.cluster.x-k8s.io_rke2restores.yaml
- bases/controlplane.cluster.x-k8s.io_rke2rotations.yaml
- bases/controlplane.cluster.x-k8s.io_rke2snapshots.yaml
# Deleting a definition deletes its objects, and with them the servers of all clusters. Flux and Argo CD must never do that.
commonAnnotations:
  argocd.argoproj.io/sync-options: Prune=false,Delete=false
  kustomize.toolkit.fluxcd.io/prune: disabled
# `clusterctl move` silently leaves out the kinds without this label, and only an installation by clusterctl would add the label.
labels:
- pairs:
    clusterctl.cluster.x-k8s.io: ""
patches:
- path: conversion.yaml
  target:
    kind: CustomResourceDefinition
    name: rke2(config|controlplane).*
configurations:
- kustomizeconfig.yaml
