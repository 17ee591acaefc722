/**
 * Balsa in Spring Boot 3.5 and 4. An application needs no class of this package, except {@link
 * io.balsa.spring.LeaderContext} for the fence of a leader. {@code spring.md} describes the properties and the beans.
 *
 * <p>Begin with {@link io.balsa.spring.BalsaAutoConfiguration}. {@code BalsaProperties} turns Spring's properties into
 * Balsa's settings, and chooses the {@code Mode}. {@code SignsOfACluster}, {@code LateSettings} and {@code Founders}
 * stop a start that would give a wrong cluster. {@code ApplicationNode} runs the node. {@code BalsaLockRegistry} and
 * {@code LeaderInitiator} adapt {@code Coordination} to Spring Integration.
 *
 * <p>Three rules keep one jar working for all applications:
 *
 * <ul>
 *   <li>Only {@code NodeConfiguration} leads to the classes of a node, because a client may have no Pekko.
 *   <li>Only a configuration with a condition on a library leads to classes of that library.
 *   <li>The code is compiled against Boot 3.5, and the health API of Boot 4. The tests run against both versions.
 * </ul>
 */
package io.balsa.spring;
