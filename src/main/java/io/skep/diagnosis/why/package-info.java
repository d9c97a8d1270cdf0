/** The answers of {@code skep why}: a verdict, the events behind it, and what to do next. */
@NullMarked
package io.skep.diagnosis.why;

import org.jspecify.annotations.NullMarked;
