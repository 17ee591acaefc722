package io.balsa.architecture;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;

/** Selects the classes of the published modules once each, without tests, simulator and copied libraries. */
final class Production implements ImportOption {
    @Override
    public boolean includes(Location location) {
        return !location.contains("/test-classes/")
                && !location.contains("/io/balsa/sim/")
                && !location.contains("/io/balsa/shaded/")
                && !location.contains("/balsa-client-");
    }
}
