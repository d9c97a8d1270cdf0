/** Commands that report on the health of a node. */
@NullMarked
package io.skep.cli.doctor;

import org.jspecify.annotations.NullMarked;
