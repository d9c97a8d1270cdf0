/** The routes through which {@code skep migrate} reaches all nodes. */
@NullMarked
package io.skep.api.migration;

import org.jspecify.annotations.NullMarked;
