package io.balsa.spring;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.core.env.Environment;

/** Finds the cloud platform of an application. A platform may run several instances, if only during an update. */
final class Platform {
    /** Of Amazon ECS, Lambda, Cloud Run's services and jobs, App Engine, Azure Container Apps and Fly.io. */
    private static final List<String> UNKNOWN_TO_BOOT = List.of(
            "ECS_CONTAINER_METADATA_URI_V4",
            "AWS_LAMBDA_FUNCTION_NAME",
            "K_SERVICE",
            "CLOUD_RUN_JOB",
            "GAE_INSTANCE",
            "CONTAINER_APP_NAME",
            "FLY_MACHINE_ID");

    private Platform() {}

    /**
     * Returns words for the platform. {@code spring.main.cloud-platform=none} does not hide it: applications set that
     * to change Boot's defaults, and still have several instances.
     */
    static Optional<String> of(Environment environment) {
        return Stream.of(CloudPlatform.values())
                .filter(platform -> platform != CloudPlatform.NONE)
                .filter(platform -> platform.isEnforced(environment) || platform.isDetected(environment))
                .map(platform -> "the cloud platform " + platform)
                .findFirst()
                .or(() -> variable(environment).map(name -> "a cloud platform that sets " + name));
    }

    /** Boot 4 knows Amazon ECS by the last one, and Boot 3.5 does not. */
    private static Optional<String> variable(Environment environment) {
        return UNKNOWN_TO_BOOT.stream()
                .filter(environment::containsProperty)
                .findFirst()
                .or(() -> Optional.of("AWS_EXECUTION_ENV")
                        .filter(name -> environment.getProperty(name, "").startsWith("AWS_ECS")));
    }
}
