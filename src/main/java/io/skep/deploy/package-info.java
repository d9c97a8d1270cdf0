/** Carries out deployments, and takes them back. Pure. */
@NullMarked
package io.skep.deploy;

import org.jspecify.annotations.NullMarked;
