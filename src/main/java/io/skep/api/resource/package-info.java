/** Code shared by the routes of all resources: lookups, filters, versions and errors. */
@NullMarked
package io.skep.api.resource;

import org.jspecify.annotations.NullMarked;
