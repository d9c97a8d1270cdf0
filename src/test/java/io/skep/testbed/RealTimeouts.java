package io.skep.testbed;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test class whose daemons have the product's own timeouts instead of {@link TestSettings},
 * because its faults are meant to outlast them. Its assertions must hold after any election. A
 * class that also asserts how long something takes needs the tag {@code alone}.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface RealTimeouts {}
