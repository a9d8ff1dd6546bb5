/// Text that people write and save: [sampo.text.TextDecoder] reads files in the encodings of
/// editors and shells, [sampo.text.Characters] finds what a reader of a value cannot see.
@NullMarked
package sampo.text;

import org.jspecify.annotations.NullMarked;
