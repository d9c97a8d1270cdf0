/** The events of the records of local volumes. */
@NullMarked
package io.skep.entity.data;

import org.jspecify.annotations.NullMarked;
