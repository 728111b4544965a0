/** The standalone server: a node that hosts the registry, and serves it over HTTP. */
package io.ringfence.app.internal.node;
