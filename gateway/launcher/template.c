#include "gateway/launcher/render.h"

const char template_text[] = {
#embed "nginx.conf.in" suffix(, 0)
};
