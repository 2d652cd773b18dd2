/* WSO2's apictl has commands that install and configure the operator. Ours points to Helm and
 * kubectl instead. */
#ifndef CLI_APICTL_CLI_INSTALLER_H
#define CLI_APICTL_CLI_INSTALLER_H

/* Returns the text that names the replacement of `apictl VERB`, or NULL for any other verb. */
const char *installer_advice(const char *verb);

#endif
