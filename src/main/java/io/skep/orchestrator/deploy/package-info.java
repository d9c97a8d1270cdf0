/** Carries out deployments, and takes them back. Pure. */
@NullMarked
package io.skep.orchestrator.deploy;

import org.jspecify.annotations.NullMarked;
