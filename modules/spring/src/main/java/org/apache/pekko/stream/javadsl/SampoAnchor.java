package org.apache.pekko.stream.javadsl;

/// Not a part of Pekko. It lets `sampo.spring.PekkoPlaceholders` define a type in this package.
interface SampoAnchor {}
