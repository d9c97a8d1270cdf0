/** The API routes and JSON for cluster (CSI) volumes, alongside the engine's local volumes. */
@NullMarked
package io.skep.api.volume;

import org.jspecify.annotations.NullMarked;
