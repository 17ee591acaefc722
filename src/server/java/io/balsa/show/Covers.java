package io.balsa.show;

import io.balsa.InternalApi;
import io.balsa.model.Scope;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Declares the scope of a verb. Each verb needs its own. */
@InternalApi
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Covers {
    Scope value();

    /** Whether the verb takes {@code --set}: it finds its shard itself, or covers all. */
    boolean sets() default false;
}
