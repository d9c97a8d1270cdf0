/** Routes for the revisions of a service. */
@NullMarked
package io.skep.api.revision;

import org.jspecify.annotations.NullMarked;
