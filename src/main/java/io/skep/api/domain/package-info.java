/** The route that lists the domains of services. */
@NullMarked
package io.skep.api.domain;

import org.jspecify.annotations.NullMarked;
