/** The OpenAPI document, from which clients of the API are generated. */
@NullMarked
package io.skep.api.openapi;

import org.jspecify.annotations.NullMarked;
