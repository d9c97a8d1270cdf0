/** What the routes of all resources share: look-ups, filters, versions and errors. */
@NullMarked
package io.skep.api.resource;

import org.jspecify.annotations.NullMarked;
