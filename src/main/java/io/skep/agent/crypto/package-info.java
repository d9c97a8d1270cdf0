/** Encrypts and hashes bulk data with OpenSSL, which is fast even without the C2 JIT compiler. */
@NullMarked
package io.skep.agent.crypto;

import org.jspecify.annotations.NullMarked;
