package io.balsa;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a type or method that most programs do not need. Later versions keep it, like the rest of the API. Begin with
 * {@link io.balsa.client.BalsaClient} instead.
 */
@Documented
@LowLevel
@Retention(RetentionPolicy.CLASS)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface LowLevel {}
