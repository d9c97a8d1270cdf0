/** Decides which nodes get an image that no registry has, and from whom. Pure. */
@NullMarked
package io.skep.orchestrator.image;

import org.jspecify.annotations.NullMarked;
