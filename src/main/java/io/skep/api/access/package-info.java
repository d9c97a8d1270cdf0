/** Authenticates and authorizes every API request, and holds back those that need approval. */
@NullMarked
package io.skep.api.access;

import org.jspecify.annotations.NullMarked;
