/** The Spring Boot starter: see {@link io.ringfence.spring.RingfenceAutoConfiguration}. */
package io.ringfence.spring;
