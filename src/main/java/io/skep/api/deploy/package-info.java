/** The routes that plan, start, show and cancel deployments of stacks. */
@NullMarked
package io.skep.api.deploy;

import org.jspecify.annotations.NullMarked;
