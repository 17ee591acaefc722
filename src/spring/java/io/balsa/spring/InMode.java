package io.balsa.spring;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** The condition that the application is in one of these modes. */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Conditional(InMode.Check.class)
@interface InMode {
    Mode[] value();

    /** Compares the modes of the annotation with that of the properties. */
    final class Check extends SpringBootCondition {
        @Override
        public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
            Mode mode = BalsaProperties.of(context.getEnvironment()).mode();
            Mode[] wanted = metadata.getAnnotations().get(InMode.class).getEnumArray("value", Mode.class);
            return new ConditionOutcome(List.of(wanted).contains(mode), "Balsa's mode is " + mode);
        }
    }
}
