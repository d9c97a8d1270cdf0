/** The API routes for nodes, and the JSON encoding of nodes. */
@NullMarked
package io.skep.api.node;

import org.jspecify.annotations.NullMarked;
