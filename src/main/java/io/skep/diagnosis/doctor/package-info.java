/** The checks of {@code skep doctor}: problems that are not fatal, but need an operator. */
@NullMarked
package io.skep.diagnosis.doctor;

import org.jspecify.annotations.NullMarked;
