package io.balsa.config;

import com.typesafe.config.Config;
import io.balsa.InternalApi;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the warnings about a configuration, each of them once, although a process may read its settings often. */
@InternalApi
public final class ConfigWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigWarnings.class);

    private ConfigWarnings() {}

    public static void log(Problem warning) {
        if (ProcessSettings.isFirst(warning)) {
            LOG.warn("{} {}", warning.place(), warning.text());
        }
    }

    /** Logs the settings of Balsa that the resolved configuration of an application has outside {@code raft}. */
    public static void logStrayKeys(Config application) {
        ConfigReader configReader = ConfigFiles.reader(application, "configuration");
        StrayKeys.ofApplication(configReader);
        configReader.warnings().forEach(ConfigWarnings::log);
    }
}
