/**
 * A minimal HTTP/1.1 implementation for forwarding messages: it parses heads and finds the end of
 * bodies. All methods block and must be called on virtual threads.
 *
 * <p>Docker Engine's responses must reach the client unchanged, including the order of headers,
 * chunks, trailers, and half-closed or upgraded connections. An HTTP library that parses and
 * encodes messages again would change these.
 */
@NullMarked
package io.skep.api.http.message;

import org.jspecify.annotations.NullMarked;
