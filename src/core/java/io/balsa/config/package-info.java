/**
 * Reads the configuration (HOCON) into validated records, and reports all problems at once with file and line.
 *
 * <ul>
 *   <li>{@link io.balsa.config.NodeConfig} reads the configuration of a node; {@code ClientConfig} that of a client.
 *   <li>{@link io.balsa.config.Settings} has the settings of a server, for the other packages.
 *   <li>{@code SettingsReader} reads and checks each value; {@code CrossChecks} checks whether values fit together.
 *   <li>{@code Protection} refuses a node that would serve other hosts without authentication.
 *   <li>{@code UnknownKeys}, {@code StrayKeys}, {@code IgnoredPekkoKeys} and {@code DoubtfulValues} find what would be
 *       ignored or misread.
 *   <li>{@link io.balsa.config.PekkoSettings} adds the settings of Pekko that Balsa needs.
 *   <li>{@code config.file} finds mistakes in files, and {@code tls} reads keys and tokens. {@code platform} checks the
 *       libraries and starts actor systems.
 * </ul>
 *
 * <p>{@code reference.conf} explains every key, and the configuration page of the manual is generated from it. To add a
 * setting, begin there. Programs should read these records but not create them, because each new setting adds a
 * parameter to a constructor.
 */
package io.balsa.config;
