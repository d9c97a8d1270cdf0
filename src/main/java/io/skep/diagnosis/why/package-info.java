/** The answers of {@code skep why}: a health verdict, its causes, and what to do next. */
@NullMarked
package io.skep.diagnosis.why;

import org.jspecify.annotations.NullMarked;
