/** What {@code skep migrate} needs from all nodes. */
@NullMarked
package io.skep.api.migration;

import org.jspecify.annotations.NullMarked;
