/** Routes that list and repair local volumes, and checks that protect them on this host. */
@NullMarked
package io.skep.api.data;

import org.jspecify.annotations.NullMarked;
