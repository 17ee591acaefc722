package io.balsa.config.file;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import io.balsa.InternalApi;
import java.io.File;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reports included files that are missing. HOCON ignores them silently, and a node could then miss its peers without a
 * visible reason.
 */
@InternalApi
public final class Includes implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderClasspath, ConfigIncluderURL {
    private static final String MISSING = "no such file";

    private final ConfigIncluder standard;
    private final List<String> missing;

    private Includes(ConfigIncluder standard, List<String> missing) {
        this.standard = standard;
        this.missing = missing;
    }

    public Includes() {
        this(null, new ArrayList<>());
    }

    /** The library passes its own includer to this method before it parses. */
    @Override
    public ConfigIncluder withFallback(ConfigIncluder fallback) {
        return new Includes(fallback, missing);
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String what) {
        ConfigObject found = standard.include(context, what);
        if (found.isEmpty()) {
            Optional.ofNullable(context.relativeTo(what))
                    .map(target -> target.origin().filename())
                    .ifPresentOrElse(path -> require(what, new File(path)), () -> note(what, MISSING));
        }
        return found;
    }

    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File what) {
        require(what.getPath(), what);
        return ((ConfigIncluderFile) standard).includeFile(context, what);
    }

    @Override
    public ConfigObject includeResources(ConfigIncludeContext context, String what) {
        return required(what, () -> ConfigFactory.parseResources(what, strict(context)));
    }

    @Override
    public ConfigObject includeURL(ConfigIncludeContext context, URL what) {
        return required(what.toString(), () -> ConfigFactory.parseURL(what, strict(context)));
    }

    private static ConfigParseOptions strict(ConfigIncludeContext context) {
        return context.parseOptions().setAllowMissing(false);
    }

    private ConfigObject required(String what, Supplier<Config> reading) {
        try {
            return reading.get().root();
        } catch (ConfigException.IO missing) {
            note(what, MISSING);
            return ConfigFactory.empty().root();
        }
    }

    /** Returns the includes that have failed so far. */
    public List<String> missing() {
        return List.copyOf(missing);
    }

    private void require(String what, File target) {
        if (!target.isFile()) {
            note(what, MISSING);
        } else if (!target.canRead()) {
            note(what, "this user may not read it");
        }
    }

    private void note(String what, String why) {
        missing.add("include \"" + what + "\": " + why);
    }
}
