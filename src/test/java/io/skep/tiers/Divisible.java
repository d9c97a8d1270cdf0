package io.skep.tiers;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a long test method that {@code skep test} runs in slices, each in a JVM of its own. With
 * more than one slice, the method must take its cases from {@link Share#slice}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Divisible {
  /** The number of slices. */
  int value();
}
