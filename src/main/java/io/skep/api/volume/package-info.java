/** Cluster volumes beside those of the local engine: routes and JSON. */
@NullMarked
package io.skep.api.volume;

import org.jspecify.annotations.NullMarked;
