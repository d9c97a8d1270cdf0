/** The commands for cluster volumes. */
@NullMarked
package io.skep.cli.volume;

import org.jspecify.annotations.NullMarked;
