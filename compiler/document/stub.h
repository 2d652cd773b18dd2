/* The stub is the document of an API that has only routes. It has no paths, so the API's image is
 * built, tested and rolled back like any other, and no edit of the routes changes that image. */
#ifndef COMPILER_DOCUMENT_STUB_H
#define COMPILER_DOCUMENT_STUB_H

struct arena;
struct setting;

/* Returns the stub of the API with this name, as JSON. */
char *stub_text(struct arena *a, const char *api);

/* Reads x-apim-stub, the extension that marks a stub, and sets the defaults of an API without a
 * document. Call it before the API's fields and policies are read, because they take precedence. */
void stub_read(const struct setting *s);

#endif
