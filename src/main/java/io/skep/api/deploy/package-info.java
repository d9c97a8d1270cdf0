/** The routes that deploy whole stacks. */
@NullMarked
package io.skep.api.deploy;

import org.jspecify.annotations.NullMarked;
