/** The parts of requests and responses: JSON, problems and percent-encoding. */
package io.ringfence.http.internal.message;
