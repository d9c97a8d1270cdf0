/** The API route that lists the domain names of services. */
@NullMarked
package io.skep.api.domain;

import org.jspecify.annotations.NullMarked;
