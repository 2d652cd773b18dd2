# The module of a release, with link-time and profile-guided optimisation (ADR 95). deploy/dist/compile.sh sets:
#
#   TRAINING  the folder of the instrumented module and its profile
#   SYSROOT   Debian's files, if their programs run on this machine; otherwise, the module gets no profile
#
# Everything that a call executes is compiled for this purpose. The rest of the module comes from the library.
hot_src    := $(call src,gateway/nginx gateway/shared gateway/core gateway/hook gateway/schema lib/base lib/json)
# A profile changes what gcc inlines, which causes false warnings of null pointers.
hot_cflags  = $(ALL_CFLAGS) -Wno-null-dereference -fno-semantic-interposition -fno-plt \
	$(if $(filter gateway/nginx/%,$<),-Wno-pedantic -Wno-undef $(NGINX_INC),$(call pkg_of,$<))
profile    := $(if $(SYSROOT),$(TRAINING)/complete)
# A function that the training has not run is optimised as without a profile.
# gcc finds the profile by the name of the auxiliary outputs, so that name must be the instrumented object's.
use_profile = -fprofile-use -dumpdir $(TRAINING)/$(*D)/ -dumpbase $(*F) -fprofile-partial-training
hot_needs  := $B/gen/proto/bus.pb-c.h $(NGINX_TREE)/objs/ngx_auto_config.h

$B/optimised/%.o: %.c $(profile) | $(hot_needs)
	@mkdir -p $(@D)
	@echo "  LTO  $<"
	$(Q)$(CC) $(hot_cflags) -flto -frandom-seed=$* $(if $(profile),$(use_profile)) -c $< -o $@

$(GATEWAY_MODULE): $(hot_src:%.c=$B/optimised/%.o) $(module_needs)
	$(call module_link,$(OPT) $(HARDEN) $(CFLAGS) -fno-semantic-interposition -fno-plt -flto=auto)

ifneq ($(SYSROOT),)
$(TRAINING)/%.o: %.c | $(hot_needs)
	@mkdir -p $(@D)
	@echo "  CC   $< for training"
	$(Q)$(COMPILE) $(hot_cflags) -fprofile-generate -c $< -o $@

$(TRAINING)/module.so: $(hot_src:%.c=$(TRAINING)/%.o) $(call obj,deploy/dist/training/profile.c) $(module_needs)
	$(call module_link,-fprofile-generate)

$(TRAINING)/lockstep.so: $(call obj,deploy/dist/training/lockstep.c)
	@mkdir -p $(@D)
	$(Q)$(CC) -shared $< -o $@

$(TRAINING)/complete: $(TRAINING)/module.so $(TRAINING)/lockstep.so $B/bin/gateway $B/bin/toolkit $(wildcard deploy/dist/training/*.py)
	@echo "  TRAIN $<"
	$(Q)find $(@D) -name '*.gcda' -delete
	$(Q)python3 -B deploy/dist/training/train.py $(SYSROOT) $B/bin $(@D)
	$(Q)touch $@
endif
