/** The checks of {@code skep doctor}: what does not stop a node yet, but needs an operator. */
@NullMarked
package io.skep.diagnosis.doctor;

import org.jspecify.annotations.NullMarked;
