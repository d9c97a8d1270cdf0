/** Finds the conditions that a node reports about itself, such as a full disk. */
@NullMarked
package io.skep.diagnosis.conditions;

import org.jspecify.annotations.NullMarked;
