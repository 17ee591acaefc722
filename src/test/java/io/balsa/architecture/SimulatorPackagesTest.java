package io.balsa.architecture;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;

/** Imports between the packages of the simulator go only one way, in the test kit and among the tests. */
@AnalyzeClasses(packages = "io.balsa.sim", importOptions = SimulatorPackagesTest.WithoutTestCases.class)
@Tag("long")
final class SimulatorPackagesTest {
    @ArchTest
    static final ArchRule noCycles =
            slices().matching("io.balsa.sim.(*)..").should().beFreeOfCycles();

    /** The test of a part may use any other part. */
    static final class WithoutTestCases implements ImportOption {
        private static final Pattern TEST_CASE = Pattern.compile(".*Test(\\$.*)?\\.class");

        @Override
        public boolean includes(Location location) {
            return !location.matches(TEST_CASE);
        }
    }
}
