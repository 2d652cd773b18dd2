# The gateway: nginx' dynamic module ($B/gateway/ngx_http_apim_module.so) and the launcher ($B/bin/gateway).
#
# Debian's nginx-dev brings headers and the configure script of exactly the nginx that runs; configure is run once in a copy and
# tells the headers' settings and the module's place in the filter chain. The module's sources are compiled like all others.
# configure runs test programs, so it uses this machine's compiler. Its results for amd64 and arm64 give the same structs.
NGINX_DEV  ?= /usr/share/nginx/src
NGINX_TREE := $(BUILD)/nginx
NGINX_INC  := $(addprefix -isystem $(NGINX_TREE)/,src/core src/event src/event/modules src/os/unix objs src/http src/http/modules src/http/v2 \
	src/event/quic src/http/v3)
GATEWAY_MODULE := $B/gateway/ngx_http_apim_module.so

module_obj   := $(call obj,$(call src,gateway/nginx gateway/shared))
launcher_obj := $(call obj,$(wildcard gateway/launcher/*.c) gateway/shared/memory.c)

gateway: $(GATEWAY_MODULE) $B/bin/gateway $B/bin/gateway-copy $B/bin/gateway-local $B/bin/gateway-usage $B/bin/build-gateway $B/bin/toolkit ## the gateway: nginx module and launcher

$(NGINX_TREE)/objs/ngx_auto_config.h: gateway/nginx/config $(NGINX_DEV)/conf_flags | toolchain
	@echo "  NGINX configure"
	$(Q)rm -rf $(NGINX_TREE) && mkdir -p $(@D) && cp -r $(NGINX_DEV)/. $(NGINX_TREE)
	$(Q)module=$(CURDIR)/gateway/nginx && cd $(NGINX_TREE) && . ./conf_flags && \
		CC=cc CFLAGS= ./configure "$${NGX_CONF_FLAGS[@]}" --add-dynamic-module=$$module >configure.log 2>&1 || { tail -20 configure.log; exit 1; }
$(NGINX_TREE)/objs/ngx_auto_config.h: SHELL := /bin/bash
$(NGINX_TREE)/objs/ngx_http_apim_module_modules.c: $(NGINX_TREE)/objs/ngx_auto_config.h

$B/obj/gateway/launcher/prepare.o: ALL_CFLAGS += -isystem $(NGINX_DEV)/src/core # for the version of nginx

# nginx' macros convert freely and have empty arguments: those warnings are off here.
$B/obj/gateway/nginx/%.o: gateway/nginx/%.c | $(NGINX_TREE)/objs/ngx_auto_config.h
	@mkdir -p $(@D)
	@echo "  CC   $<"
	$(Q)$(COMPILE) $(ALL_CFLAGS) -Wno-pedantic -Wno-undef $(NGINX_INC) -c $< -o $@

$B/gateway/modules.o: $(NGINX_TREE)/objs/ngx_http_apim_module_modules.c
	@mkdir -p $(@D)
	$(Q)$(CC) $(STD) $(OPT) -g -fPIC $(SANFLAGS) $(CFLAGS) $(NGINX_INC) -c $< -o $@

# Only what nginx looks for is visible: our names must not meet those of the program or of other libraries.
module_needs := $B/gateway/modules.o $B/libgateway.a gateway/nginx/module.map
define module_link # further flags
	@mkdir -p $(@D)
	@echo "  LD   $@"
	$(Q)$(CC) -shared $(filter-out -pie,$(ALL_LDFLAGS)) $1 -Wl,--version-script=gateway/nginx/module.map -Wl,-Bsymbolic \
		$(objects) $B/libgateway.a -o $@ $(CORE_LDLIBS)
endef
ifeq ($(TRAINING),)
$(GATEWAY_MODULE): $(module_obj) $(module_needs)
	$(module_link)
else
include deploy/dist/training/module.mk
endif

PKG_gateway/launcher := $(call pc,libcrypto)
# ccache does not see an embedded file, and would return an older template.
$B/obj/gateway/launcher/template.o: private CCACHE :=
$B/bin/gateway: $(launcher_obj) $B/libgateway.a
	@mkdir -p $(@D)
	@echo "  LD   $@"
	$(Q)$(CC) $(ALL_LDFLAGS) $(objects) $B/libgateway.a -o $@ $(CORE_LDLIBS)
# Beside nginx, for usage and stored quotas: the only part of a gateway that knows the bus.
usage_obj := $(call obj,$(call src,gateway/usage gateway/shared))
$B/bin/gateway-usage: $B/obj/gateway/usage/main.o $(usage_obj) $B/libcore.a $B/libgateway.a
	@mkdir -p $(@D)
	@echo "  LD   $@"
	$(Q)$(CC) $(ALL_LDFLAGS) $(objects) $B/libcore.a $B/libgateway.a $B/libcore.a -o $@ $(LDLIBS)

# This program runs in images whose libraries are not trusted. Sanitizers cannot be linked statically.
$B/obj/gateway/copy/main.o: private SANFLAGS :=
$B/bin/gateway-copy: $B/obj/gateway/copy/main.o
	@mkdir -p $(@D)
	@echo "  LD   $@"
	$(Q)$(CC) -static -Wl,-z,relro,-z,noexecstack $< -o $@

# The build stage of images calls it by this name.
$B/bin/build-gateway: $B/bin/gateway
	$(Q)ln -sf gateway $@

# What unit tests of the gateway need beside the libraries.
gateway_test_obj := $(addprefix $B/obj/gateway/,nginx/fetch/authorities.o nginx/fetch/resolv.o $(addprefix launcher/,cgroup.o key.o render.o settings.o template.o)) $(usage_obj)
