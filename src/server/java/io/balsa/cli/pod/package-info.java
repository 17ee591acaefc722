/**
 * What the verbs that run in a pod of Kubernetes know and decide. {@code Pod} asks Kubernetes about its StatefulSet,
 * {@code StopRule} says whether a member may stop, and {@code ShrinkRule} which members must leave first.
 * {@code PodEnd} says when the pod itself is over, which ends every wait.
 */
package io.balsa.cli.pod;
