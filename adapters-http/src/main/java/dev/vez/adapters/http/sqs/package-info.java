/** An Amazon SQS-compatible API, for software written for SQS. */
@NullMarked
package dev.vez.adapters.http.sqs;

import org.jspecify.annotations.NullMarked;
